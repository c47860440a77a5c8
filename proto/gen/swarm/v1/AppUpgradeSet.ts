// Original file: proto/app-upgrade.proto


export interface AppUpgradeSetInput {
  'id'?: (string);
  'time'?: (string);
  'is_partial'?: (boolean);
  'target'?: (string);
  'volume_repositories'?: (string)[];
  'set_repositories'?: (string)[];
}

export interface AppUpgradeSet {
  'id': (string);
  'time': (string);
  'is_partial': (boolean);
  'target': (string);
  'volume_repositories': (string)[];
  'set_repositories': (string)[];
}
