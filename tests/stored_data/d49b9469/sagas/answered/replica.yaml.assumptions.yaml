version: 1
answers:
  StateMachine:
    this is a saga: no
