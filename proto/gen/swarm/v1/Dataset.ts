// Original file: proto/dataset.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { DirectoryLocationInput as _swarm_v1_DirectoryLocationInput, DirectoryLocation as _swarm_v1_DirectoryLocation } from '../../swarm/v1/DirectoryLocation.js';
import type { DatasetUseInput as _swarm_v1_DatasetUseInput, DatasetUse as _swarm_v1_DatasetUse } from '../../swarm/v1/DatasetUse.js';
import type { ImageHistoryInput as _swarm_v1_ImageHistoryInput, ImageHistory as _swarm_v1_ImageHistory } from '../../swarm/v1/ImageHistory.js';
import type { DatasetWriterInput as _swarm_v1_DatasetWriterInput, DatasetWriter as _swarm_v1_DatasetWriter } from '../../swarm/v1/DatasetWriter.js';

export interface DatasetInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'location'?: (_swarm_v1_DirectoryLocationInput | null);
  'database'?: (string);
  'uses'?: (_swarm_v1_DatasetUseInput)[];
  'image_history'?: (_swarm_v1_ImageHistoryInput | null);
  'writers'?: (_swarm_v1_DatasetWriterInput)[];
}

export interface Dataset {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'location': (_swarm_v1_DirectoryLocation | null);
  'database': (string);
  'uses': (_swarm_v1_DatasetUse)[];
  'image_history': (_swarm_v1_ImageHistory | null);
  'writers': (_swarm_v1_DatasetWriter)[];
}
