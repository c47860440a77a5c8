// Original file: proto/relay.proto


export interface SessionBusyInput {
  'is_busy'?: (boolean);
}

export interface SessionBusy {
  'is_busy': (boolean);
}
