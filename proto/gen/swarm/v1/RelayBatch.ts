// Original file: proto/relay.proto


export interface RelayBatchInput {
  'messages'?: (Buffer | Uint8Array | string)[];
}

export interface RelayBatch {
  'messages': (Buffer)[];
}
