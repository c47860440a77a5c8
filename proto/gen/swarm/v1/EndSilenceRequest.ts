// Original file: proto/health.proto


export interface EndSilenceRequestInput {
  'target'?: (string);
}

export interface EndSilenceRequest {
  'target': (string);
}
