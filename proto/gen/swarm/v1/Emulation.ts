// Original file: proto/node-description.proto


export interface EmulationInput {
  'architectures'?: (string)[];
}

export interface Emulation {
  'architectures': (string)[];
}
