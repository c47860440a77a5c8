// Original file: proto/dispatcher.proto


export interface ListeningPortsInput {
  'ports'?: (string)[];
}

export interface ListeningPorts {
  'ports': (string)[];
}
