edge: {replicas: 0}
