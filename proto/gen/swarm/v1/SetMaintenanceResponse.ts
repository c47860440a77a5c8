// Original file: proto/route.proto


export interface SetMaintenanceResponseInput {
}

export interface SetMaintenanceResponse {
}
