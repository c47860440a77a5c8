// Original file: proto/fileset.proto


export interface FilesetChunkInput {
  'data'?: (Buffer | Uint8Array | string);
  'is_last'?: (boolean);
}

export interface FilesetChunk {
  'data': (Buffer);
  'is_last': (boolean);
}
