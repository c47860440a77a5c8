// Original file: proto/requests.proto


export interface NewRootInput {
  'certificate'?: (Buffer | Uint8Array | string);
  'key'?: (Buffer | Uint8Array | string);
}

export interface NewRoot {
  'certificate': (Buffer);
  'key': (Buffer);
}
