// Original file: proto/relay.proto


export interface RelayBeatInput {
  'late_sessions'?: (number);
}

export interface RelayBeat {
  'late_sessions': (number);
}
