// Original file: proto/run.proto


export interface EndRunResponseInput {
}

export interface EndRunResponse {
}
