// Original file: proto/channel.proto


export interface ListAlertChannelsRequestInput {
}

export interface ListAlertChannelsRequest {
}
