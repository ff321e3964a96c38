package machine

func defineDescriptorCalls(t linuxTable) {}
