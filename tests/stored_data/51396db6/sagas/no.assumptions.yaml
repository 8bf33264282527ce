version: 1
answers:
  StateMachine:
    Frob has an effect: no
    Twiddle has an effect: no
