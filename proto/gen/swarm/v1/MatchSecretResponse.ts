// Original file: proto/requests.proto


export interface MatchSecretResponseInput {
  'same'?: (boolean);
}

export interface MatchSecretResponse {
  'same': (boolean);
}
