package wire

// MaxSeats is the most seats of a lobby.
const MaxSeats = 1000
