// Original file: proto/route.proto


export interface RateLimitInput {
  'requests'?: (number);
  'seconds'?: (number);
}

export interface RateLimit {
  'requests': (number);
  'seconds': (number);
}
