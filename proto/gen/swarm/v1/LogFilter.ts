// Original file: proto/logs.proto


export interface LogFilterInput {
  'pattern'?: (string);
  'ignore_case'?: (boolean);
  'since'?: (string);
  'until'?: (string);
  'stdout'?: (boolean);
  'stderr'?: (boolean);
  'requests'?: (boolean);
}

export interface LogFilter {
  'pattern': (string);
  'ignore_case': (boolean);
  'since': (string);
  'until': (string);
  'stdout': (boolean);
  'stderr': (boolean);
  'requests': (boolean);
}
