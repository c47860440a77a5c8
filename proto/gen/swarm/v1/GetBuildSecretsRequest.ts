// Original file: proto/variable.proto


export interface GetBuildSecretsRequestInput {
  'stack'?: (string);
  'names'?: (string)[];
}

export interface GetBuildSecretsRequest {
  'stack': (string);
  'names': (string)[];
}
