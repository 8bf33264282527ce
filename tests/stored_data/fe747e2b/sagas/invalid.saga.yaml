version: 1
steps:
  Pay: { after: Nothing }
