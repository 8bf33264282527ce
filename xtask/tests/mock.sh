#!/bin/sh
# Every mock program of the set-up tests is a link to this file. It logs the call and runs the mock's script.
# Writing executables from parallel tests instead would fail at random with "Text file busy".
name=${0##*/}
echo "$name $*" >> "$HOME/calls"
. "$HOME/$name.sh"
