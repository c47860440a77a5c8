// Original file: proto/volume.proto


export interface UseVolumeRequestInput {
  'ref'?: (string);
  'node'?: (string);
  'force'?: (boolean);
  '_force'?: "force";
}

export interface UseVolumeRequest {
  'ref': (string);
  'node': (string);
  'force'?: (boolean);
}
