namespace Muster {
	using System;
	using System.Collections.Generic;
	using Muster.Internal;

	/// <summary>
	/// The live list of the games in which it is the user's turn. See <see cref="Lobbies.OpenTurns"/>.
	/// </summary>
	public sealed class TurnList {
		static readonly OwnGame[] none = new OwnGame[0];

		readonly MusterClient client;

		internal TurnList(MusterClient client, LobbyTurns query) {
			this.client = client;
			Copy = new Fetched<LobbyTurnsReply>(client, () => client.Sending.Call(query.Copy()));
		}

		/// <summary>Raised at most once per Update when the games or the status have changed.</summary>
		public event Action Changed;

		/// <summary>The games, the most urgent first.</summary>
		public IReadOnlyList<OwnGame> Games => (IReadOnlyList<OwnGame>)Copy.Value?.Games ?? none;
		public ViewStatus Status => Copy.State.Status(client.Session);
		/// <summary>Why the list has failed, or null.</summary>
		public MusterException Error => Copy.State.Error(client.Session);

		/// <summary>Stops updating the list, and discards its games.</summary>
		public void Close() {
			client.Lobbies.TurnLists.Remove(this);
			Copy.Clear(new MusterException(ErrorNames.Closed, "the list is closed"));
		}

		internal Fetched<LobbyTurnsReply> Copy { get; }

		internal void Poll() {
			if (Copy.Poll()) Report();
		}

		void Report() => client.Loop.Post(() => Changed?.Invoke());
	}
}
