// Original file: proto/release.proto

import type { DeployedServiceInput as _swarm_v1_DeployedServiceInput, DeployedService as _swarm_v1_DeployedService } from '../../swarm/v1/DeployedService.js';
import type { ConvertedFolderInput as _swarm_v1_ConvertedFolderInput, ConvertedFolder as _swarm_v1_ConvertedFolder } from '../../swarm/v1/ConvertedFolder.js';
import type { DeploySourcesInput as _swarm_v1_DeploySourcesInput, DeploySources as _swarm_v1_DeploySources } from '../../swarm/v1/DeploySources.js';
import type { StackFilesInput as _swarm_v1_StackFilesInput, StackFiles as _swarm_v1_StackFiles } from '../../swarm/v1/StackFiles.js';
import type { GitCommitInput as _swarm_v1_GitCommitInput, GitCommit as _swarm_v1_GitCommit } from '../../swarm/v1/GitCommit.js';
import type { StringListInput as _swarm_v1_StringListInput, StringList as _swarm_v1_StringList } from '../../swarm/v1/StringList.js';
import type { VariableSettingInput as _swarm_v1_VariableSettingInput, VariableSetting as _swarm_v1_VariableSetting } from '../../swarm/v1/VariableSetting.js';
import type { Long } from '@grpc/proto-loader';

export interface DeployStackRequestInput {
  'stack'?: (string);
  'id'?: (string);
  'follows'?: (string);
  'remove_services'?: (string)[];
  'services'?: (_swarm_v1_DeployedServiceInput)[];
  'restores'?: (number | string | Long);
  'rollback_on_failure'?: (boolean);
  'timeout'?: (number | string | Long);
  'name'?: (string);
  'rollback_within'?: (number | string | Long);
  'lost_folders'?: (string)[];
  'convert_folders'?: (_swarm_v1_ConvertedFolderInput)[];
  'sources'?: (_swarm_v1_DeploySourcesInput | null);
  'files'?: (_swarm_v1_StackFilesInput | null);
  'commit'?: (_swarm_v1_GitCommitInput | null);
  'inactive_services'?: (_swarm_v1_StringListInput | null);
  'set_variables'?: (_swarm_v1_VariableSettingInput)[];
  'skip_backup'?: (boolean);
  'rehearse'?: (boolean);
  'accepted'?: (_swarm_v1_StringListInput | null);
  '_accepted'?: "accepted";
  '_inactive_services'?: "inactive_services";
  '_skip_backup'?: "skip_backup";
  '_rehearse'?: "rehearse";
}

export interface DeployStackRequest {
  'stack': (string);
  'id': (string);
  'follows': (string);
  'remove_services': (string)[];
  'services': (_swarm_v1_DeployedService)[];
  'restores': (number);
  'rollback_on_failure': (boolean);
  'timeout': (number);
  'name': (string);
  'rollback_within': (number);
  'lost_folders': (string)[];
  'convert_folders': (_swarm_v1_ConvertedFolder)[];
  'sources': (_swarm_v1_DeploySources | null);
  'files': (_swarm_v1_StackFiles | null);
  'commit': (_swarm_v1_GitCommit | null);
  'inactive_services'?: (_swarm_v1_StringList | null);
  'set_variables': (_swarm_v1_VariableSetting)[];
  'skip_backup'?: (boolean);
  'rehearse'?: (boolean);
  'accepted'?: (_swarm_v1_StringList | null);
}
