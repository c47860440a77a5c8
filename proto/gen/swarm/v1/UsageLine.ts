// Original file: proto/usage.proto


export interface UsageLineInput {
  'measure'?: (string);
  'means'?: (number | string)[];
  'peaks'?: (number | string)[];
  'limits'?: (number | string)[];
  'mean'?: (number | string);
  'peak'?: (number | string);
}

export interface UsageLine {
  'measure': (string);
  'means': (number)[];
  'peaks': (number)[];
  'limits': (number)[];
  'mean': (number);
  'peak': (number);
}
