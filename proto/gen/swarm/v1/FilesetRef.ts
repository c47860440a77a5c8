// Original file: proto/fileset.proto


export interface FilesetRefInput {
  'stack'?: (string);
  'digest'?: (string);
}

export interface FilesetRef {
  'stack': (string);
  'digest': (string);
}
