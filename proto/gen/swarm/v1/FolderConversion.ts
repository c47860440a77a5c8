// Original file: proto/revision.proto

import type { ConvertedFolderInput as _swarm_v1_ConvertedFolderInput, ConvertedFolder as _swarm_v1_ConvertedFolder } from '../../swarm/v1/ConvertedFolder.js';

// Original file: proto/revision.proto

export const _swarm_v1_FolderConversion_Phase = {
  copying: 'copying',
  pausing: 'pausing',
  copied: 'copied',
} as const;

export type _swarm_v1_FolderConversion_PhaseInput =
  | 'copying'
  | 0
  | 'pausing'
  | 1
  | 'copied'
  | 2

export type _swarm_v1_FolderConversion_Phase = typeof _swarm_v1_FolderConversion_Phase[keyof typeof _swarm_v1_FolderConversion_Phase]

export interface FolderConversionInput {
  'folders'?: (_swarm_v1_ConvertedFolderInput)[];
  'phase'?: (_swarm_v1_FolderConversion_PhaseInput);
  'paused'?: (string)[];
}

export interface FolderConversion {
  'folders': (_swarm_v1_ConvertedFolder)[];
  'phase': (_swarm_v1_FolderConversion_Phase);
  'paused': (string)[];
}
