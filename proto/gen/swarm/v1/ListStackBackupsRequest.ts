// Original file: proto/stack-backup.proto


export interface ListStackBackupsRequestInput {
}

export interface ListStackBackupsRequest {
}
