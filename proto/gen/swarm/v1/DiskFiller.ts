// Original file: proto/sample.proto


export interface DiskFillerInput {
  'kind'?: (string);
  'name'?: (string);
  'service'?: (string);
  'bytes'?: (number | string);
  'is_unlimited'?: (boolean);
}

export interface DiskFiller {
  'kind': (string);
  'name': (string);
  'service': (string);
  'bytes': (number);
  'is_unlimited': (boolean);
}
