Resources:
  Booker: { Type: 'AWS::Serverless::Function', Properties: { Timeout: 600 } }
  Seats:
    Type: AWS::Serverless::StateMachine
    Properties: { Type: EXPRESS, DefinitionUri: seat.tftpl, DefinitionSubstitutions: { Arn: !GetAtt Booker.Arn } }
