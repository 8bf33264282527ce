version: 1
answers:
  StateMachine:
    ConfirmOrder has an effect: no
    ReserveStock drops order: yes
