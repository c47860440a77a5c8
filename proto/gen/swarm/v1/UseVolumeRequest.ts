// Original file: proto/volume.proto


export interface UseVolumeRequestInput {
  'ref'?: (string);
  'node'?: (string);
}

export interface UseVolumeRequest {
  'ref': (string);
  'node': (string);
}
