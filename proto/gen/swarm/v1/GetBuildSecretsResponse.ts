// Original file: proto/variable.proto


export interface GetBuildSecretsResponseInput {
  'values'?: ({[key: string]: string});
}

export interface GetBuildSecretsResponse {
  'values': ({[key: string]: string});
}
