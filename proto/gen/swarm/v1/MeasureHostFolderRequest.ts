// Original file: proto/host-path.proto


export interface MeasureHostFolderRequestInput {
  'path'?: (string);
}

export interface MeasureHostFolderRequest {
  'path': (string);
}
