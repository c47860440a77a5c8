// Original file: proto/sample.proto


export interface DiskFillInput {
  'used'?: (number | string);
  'total'?: (number | string);
}

export interface DiskFill {
  'used': (number);
  'total': (number);
}
