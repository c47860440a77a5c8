// Original file: proto/channel.proto


export interface RemoveAlertChannelResponseInput {
}

export interface RemoveAlertChannelResponse {
}
