// Original file: proto/backup.proto

import type { FreezeForecastInput as _swarm_v1_FreezeForecastInput, FreezeForecast as _swarm_v1_FreezeForecast } from '../../swarm/v1/FreezeForecast.js';

export interface PreviewedVolumeInput {
  'name'?: (string);
  'node'?: (string);
  'method'?: (string);
  'freeze'?: (_swarm_v1_FreezeForecastInput | null);
}

export interface PreviewedVolume {
  'name': (string);
  'node': (string);
  'method': (string);
  'freeze': (_swarm_v1_FreezeForecast | null);
}
