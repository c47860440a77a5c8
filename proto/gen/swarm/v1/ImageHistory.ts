// Original file: proto/dataset.proto


export interface ImageHistoryInput {
  'service'?: (string);
  'service_id'?: (string);
  'stack'?: (string);
  'images'?: (string)[];
  'last_image'?: (string);
  'starting_image'?: (string);
}

export interface ImageHistory {
  'service': (string);
  'service_id': (string);
  'stack': (string);
  'images': (string)[];
  'last_image': (string);
  'starting_image': (string);
}
