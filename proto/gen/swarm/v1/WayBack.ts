// Original file: proto/health.proto


export interface WayBackInput {
  'service'?: (string);
  'stack'?: (string);
}

export interface WayBack {
  'service': (string);
  'stack': (string);
}
