version: 1
answers:
  StateMachine:
    Frob has an effect: yes
