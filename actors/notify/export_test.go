package notify

const (
	OfNote        = ofNote
	PushesPerStep = pushesPerStep
)
