// Original file: proto/folder-record.proto


export interface FolderRecordInput {
  'path'?: (string);
  'file'?: (string);
  'is_in_project'?: (boolean);
  'is_read_only'?: (boolean);
  'is_written'?: (boolean);
  'arriving_services'?: (string)[];
  'former_host'?: (string);
}

export interface FolderRecord {
  'path': (string);
  'file': (string);
  'is_in_project': (boolean);
  'is_read_only': (boolean);
  'is_written': (boolean);
  'arriving_services': (string)[];
  'former_host': (string);
}
