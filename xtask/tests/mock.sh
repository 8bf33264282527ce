#!/bin/sh
# Every mock program in setup.rs is a link to this file. It logs the call and runs the mock's script.
# Writing executables from parallel tests instead would fail at random with "Text file busy".
name=${0##*/}
echo "$name $*" >> "$HOME/calls"
. "$HOME/$name.sh"
