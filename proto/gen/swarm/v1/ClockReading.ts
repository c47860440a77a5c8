// Original file: proto/ca.proto


export interface ClockReadingInput {
  'time'?: (number | string);
}

export interface ClockReading {
  'time': (number);
}
