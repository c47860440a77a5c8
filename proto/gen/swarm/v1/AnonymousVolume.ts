// Original file: proto/anonymous-volume.proto


export interface AnonymousVolumeInput {
  'name'?: (string);
  'node_id'?: (string);
  'service'?: (string);
  'slot'?: (string);
  'target'?: (string);
  'is_written'?: (boolean);
  'written_bytes'?: (number | string);
  'kept_until'?: (string);
}

export interface AnonymousVolume {
  'name': (string);
  'node_id': (string);
  'service': (string);
  'slot': (string);
  'target': (string);
  'is_written': (boolean);
  'written_bytes': (number);
  'kept_until': (string);
}
