// Original file: proto/route.proto


export interface ProxyObstacleInput {
  'cause'?: (string);
  'advice'?: (string);
}

export interface ProxyObstacle {
  'cause': (string);
  'advice': (string);
}
