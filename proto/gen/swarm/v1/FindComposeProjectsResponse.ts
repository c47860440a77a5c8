// Original file: proto/compose.proto

import type { ComposeProjectInput as _swarm_v1_ComposeProjectInput, ComposeProject as _swarm_v1_ComposeProject } from '../../swarm/v1/ComposeProject.js';

export interface FindComposeProjectsResponseInput {
  'projects'?: (_swarm_v1_ComposeProjectInput)[];
  'existing_volumes'?: (string)[];
}

export interface FindComposeProjectsResponse {
  'projects': (_swarm_v1_ComposeProject)[];
  'existing_volumes': (string)[];
}
