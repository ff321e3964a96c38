load:
  ephemeral_clients: 2
  variety: {providers: 4, extremes: true}
lasts: 90s
