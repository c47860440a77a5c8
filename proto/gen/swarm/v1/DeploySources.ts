// Original file: proto/revision.proto

import type { GitRepositoryInput as _swarm_v1_GitRepositoryInput, GitRepository as _swarm_v1_GitRepository } from '../../swarm/v1/GitRepository.js';
import type { DeployFindingsInput as _swarm_v1_DeployFindingsInput, DeployFindings as _swarm_v1_DeployFindings } from '../../swarm/v1/DeployFindings.js';
import type { BuiltImageRecordInput as _swarm_v1_BuiltImageRecordInput, BuiltImageRecord as _swarm_v1_BuiltImageRecord } from '../../swarm/v1/BuiltImageRecord.js';

export interface DeploySourcesInput {
  'files'?: (string)[];
  'variables'?: (string)[];
  'absent'?: (string)[];
  'repository'?: (_swarm_v1_GitRepositoryInput | null);
  'definition_id'?: (string);
  'is_from_web_ui'?: (boolean);
  'is_from_branch'?: (boolean);
  'shell_variables'?: (string)[];
  'unset_variables'?: (string)[];
  'findings'?: (_swarm_v1_DeployFindingsInput | null);
  'built_images'?: (_swarm_v1_BuiltImageRecordInput)[];
  'build_variables'?: (string)[];
}

export interface DeploySources {
  'files': (string)[];
  'variables': (string)[];
  'absent': (string)[];
  'repository': (_swarm_v1_GitRepository | null);
  'definition_id': (string);
  'is_from_web_ui': (boolean);
  'is_from_branch': (boolean);
  'shell_variables': (string)[];
  'unset_variables': (string)[];
  'findings': (_swarm_v1_DeployFindings | null);
  'built_images': (_swarm_v1_BuiltImageRecord)[];
  'build_variables': (string)[];
}
