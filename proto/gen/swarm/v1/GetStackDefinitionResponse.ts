// Original file: proto/stack-definition.proto

import type { StackDefinitionInput as _swarm_v1_StackDefinitionInput, StackDefinition as _swarm_v1_StackDefinition } from '../../swarm/v1/StackDefinition.js';

export interface GetStackDefinitionResponseInput {
  'definition'?: (_swarm_v1_StackDefinitionInput | null);
}

export interface GetStackDefinitionResponse {
  'definition': (_swarm_v1_StackDefinition | null);
}
