// Original file: proto/image.proto


export interface RenewSystemImagesResponseInput {
  'renewing'?: (string)[];
  'skipped'?: (string)[];
}

export interface RenewSystemImagesResponse {
  'renewing': (string)[];
  'skipped': (string)[];
}
