// Original file: proto/compose.proto


export interface FindComposeProjectsRequestInput {
  'volumes'?: (string)[];
  'is_quick'?: (boolean);
}

export interface FindComposeProjectsRequest {
  'volumes': (string)[];
  'is_quick': (boolean);
}
