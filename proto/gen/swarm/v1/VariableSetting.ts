// Original file: proto/variable.proto


// Original file: proto/variable.proto

export const _swarm_v1_VariableSetting_Visibility = {
  as_before: 'as_before',
  sealed: 'sealed',
  plain: 'plain',
} as const;

export type _swarm_v1_VariableSetting_VisibilityInput =
  | 'as_before'
  | 0
  | 'sealed'
  | 1
  | 'plain'
  | 2

export type _swarm_v1_VariableSetting_Visibility = typeof _swarm_v1_VariableSetting_Visibility[keyof typeof _swarm_v1_VariableSetting_Visibility]

export interface VariableSettingInput {
  'name'?: (string);
  'value'?: (string);
  'generate'?: (boolean);
  'visibility'?: (_swarm_v1_VariableSetting_VisibilityInput);
  'derived_from'?: (string)[];
}

export interface VariableSetting {
  'name': (string);
  'value': (string);
  'generate': (boolean);
  'visibility': (_swarm_v1_VariableSetting_Visibility);
  'derived_from': (string)[];
}
