// Original file: proto/host-path.proto


export interface _swarm_v1_DataSwitch_GivenUpInput {
  'directory'?: (string);
  'unless_ready'?: (boolean);
}

export interface _swarm_v1_DataSwitch_GivenUp {
  'directory': (string);
  'unless_ready': (boolean);
}

export interface DataSwitchInput {
  'given_up'?: (_swarm_v1_DataSwitch_GivenUpInput)[];
  'former_name'?: (string);
}

export interface DataSwitch {
  'given_up': (_swarm_v1_DataSwitch_GivenUp)[];
  'former_name': (string);
}
