//! Tests of scripts with values.
