Resources:
  Trip:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      DefinitionString: !Sub |
        {"StartAt": "BookCar", "States": {
          "BookCar": {"Type": "Task", "Resource": "${Car.Arn}", "End": true,
                      "Catch": [{"ErrorEquals": ["States.ALL"], "Next": "CancelCar"}]},
          "CancelCar": {"Type": "Task", "Resource": "r", "End": true}}}
  Joined:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      DefinitionString: { "Fn::Join": ["", ['{"StartAt": "A", "States": {"A": {"Type": "Task", "Resource": "', { Ref: F }, '", "End": true}}}']] }
