// Original file: proto/stack-backup.proto


export interface DataSelectionInput {
  'volumes'?: (string)[];
}

export interface DataSelection {
  'volumes': (string)[];
}
