// Original file: proto/channel.proto


export interface TestAlertChannelResponseInput {
}

export interface TestAlertChannelResponse {
}
