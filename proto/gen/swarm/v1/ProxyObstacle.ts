// Original file: proto/route.proto


export interface ProxyObstacleInput {
  'cause'?: (string);
  'advice'?: (string);
  'may_be_intended'?: (boolean);
}

export interface ProxyObstacle {
  'cause': (string);
  'advice': (string);
  'may_be_intended': (boolean);
}
