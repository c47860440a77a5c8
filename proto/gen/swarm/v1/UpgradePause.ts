// Original file: proto/volume.proto


export interface UpgradePauseInput {
  'stack'?: (string);
  'set_id'?: (string);
  'until'?: (string);
}

export interface UpgradePause {
  'stack': (string);
  'set_id': (string);
  'until': (string);
}
