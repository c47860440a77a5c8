// Original file: proto/image.proto


export interface RenewSystemImagesRequestInput {
}

export interface RenewSystemImagesRequest {
}
