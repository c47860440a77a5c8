// Original file: proto/dispatcher.proto


export interface FarewellInput {
  'why'?: (string);
  'returns'?: (boolean);
  'leaves'?: (boolean);
  'keeps_containers'?: (boolean);
}

export interface Farewell {
  'why': (string);
  'returns': (boolean);
  'leaves': (boolean);
  'keeps_containers': (boolean);
}
