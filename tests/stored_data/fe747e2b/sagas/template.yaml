Transform: AWS::Serverless-2016-10-31
Resources:
  Report:
    Type: AWS::Serverless::StateMachine
    Properties:
      Definition:
        StartAt: GetReport
        States:
          GetReport: { Type: Task, Resource: !GetAtt Reporter.Arn, End: true }
  Seats:
    Type: AWS::StepFunctions::StateMachine
    Properties:
      DefinitionString: !Sub |
        {
          "StartAt": "BookSeat",
          "States": {
            "BookSeat": {
              "Type": "Task", "Resource": "${Booker.Arn}", "TimeoutSeconds": 30, "End": true,
              "Catch": [{ "ErrorEquals": ["States.ALL"], "Next": "CancelSeat" }]
            },
            "CancelSeat": { "Type": "Task", "Resource": "${Canceller.Arn}", "TimeoutSeconds": 30, "Next": "Failed" },
            "Failed": { "Type": "Fail" }
          }
        }
